/**
 * The plan of a run: what the state of each operator means, and which new operator can take it. Other releases read the saved plans,
 * so a stored field keeps its name, and a digest keeps its text.
 */
package dev.waterwheel.sql.plan;
