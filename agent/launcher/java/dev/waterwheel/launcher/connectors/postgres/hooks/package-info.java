/**
 * What the corrected classes of postgres-cdc call while a job runs. Each job has its own copy of these classes, without the launcher,
 * so they use nothing but Java, Flink's API and other hooks.
 */
package dev.waterwheel.launcher.connectors.postgres.hooks;
