/** The routes for probes and metrics. */
package io.kvorum.http.health;
