/**
 * What statements say before Flink optimizes them, and the rules that compare two versions of that. A comparison covers each field,
 * and a difference that no rule claims is refused. Nothing here does I/O.
 */
package dev.waterwheel.sql.tree;
