/**
 * The only package that reaches members of Flink and its connectors by their names. The classes named …Members declare each one,
 * and {@link dev.waterwheel.internals.Fit} finds out which of them, and of our compiled links, a Flink lacks.
 *
 * <p>The SQL runner has a copy of this package, since it also runs without a launcher, or beside an older one. So nothing here
 * refers to a class of either, except by its name.
 */
package dev.waterwheel.internals;
