/** Recognizes a function in another build of its program. It reads class files, and runs none of them. */
package dev.waterwheel.launcher.code;
