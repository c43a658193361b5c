package dev.waterwheel.oracle;

/** One record of a {@link SalesLog}. No two rows have the same amount, so no ranking has a tie. */
final class Sale {
    final String id;
    /** Null: the record deletes its id. */
    final String shop;

    final long cents;
    final long second;

    /** The record takes back an earlier one with the same values. */
    final boolean isTakenBack;

    Sale(String id, String shop, long cents, long second, boolean isTakenBack) {
        this.isTakenBack = isTakenBack;
        this.id = id;
        this.shop = shop;
        this.cents = cents;
        this.second = second;
    }

    @Override
    public String toString() {
        return (isTakenBack || shop == null ? "-" : "") + id + "," + shop + "," + cents + "," + second;
    }
}
