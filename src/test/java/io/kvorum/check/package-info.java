/**
 * Records client histories, and checks them against Kvorum's guarantees. Start at {@code History}. The checkers see
 * only requests and responses, so they serve both simulations and real processes.
 */
package io.kvorum.check;
