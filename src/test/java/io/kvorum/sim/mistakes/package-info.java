/** An operator's ordinary mistakes, made with two simulated clusters that have the same name and node ids. */
package io.kvorum.sim.mistakes;
