/**
 * The coordinator of a front loop, which handles plain reads and writes and passes all else to the home loop. Start
 * at {@code FrontService}.
 */
package io.kvorum.node.front;
