package com.example;

import org.apache.flink.table.functions.ScalarFunction;

/** Keeps the first letter and the domain of an address. */
public class MaskEmail extends ScalarFunction {
    public String eval(String email) {
        return email == null ? null : email.replaceFirst("(?<=.)[^@]*@", "***@");
    }
}
