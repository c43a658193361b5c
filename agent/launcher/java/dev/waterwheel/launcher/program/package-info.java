/** Opens a jar, SQL or Python as a program with its own class loader. Its main() cannot end the JobManager. */
package dev.waterwheel.launcher.program;
