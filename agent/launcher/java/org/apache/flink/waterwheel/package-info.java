/** What must have a name among the packages of Flink. */
package org.apache.flink.waterwheel;
