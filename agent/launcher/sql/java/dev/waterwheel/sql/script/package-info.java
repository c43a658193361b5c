/**
 * The statements of a job as their author wrote them, with their variables, settings and changes to catalogs. An error names the place
 * in the script, and shows no value of a variable. A dry run changes no lasting catalog.
 */
package dev.waterwheel.sql.script;
