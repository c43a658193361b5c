/** The one way on which a program's job reaches Flink. Step lists what happens to it there, at a start and in a check. */
package dev.waterwheel.launcher.submit;
