package dev.waterwheel.sql.connectors;

/** The kinds of rows that a connector gives or takes. */
public enum Changes {
    INSERTS,
    UPSERTS,
    ALL
}
