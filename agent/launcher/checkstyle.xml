<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Likely mistakes. Layout is left to the formatter. -->
<module name="Checker">
    <module name="TreeWalker">
        <module name="AvoidStarImport"/>
        <module name="CovariantEquals"/>
        <module name="DefaultComesLast"/>
        <module name="EmptyCatchBlock"/> <!-- a comment that says why is enough -->
        <module name="EmptyStatement"/>
        <module name="EqualsHashCode"/>
        <module name="FallThrough"/>
        <module name="MissingOverride"/>
        <module name="NeedBraces"/>
        <module name="OneTopLevelClass"/>
        <module name="SimplifyBooleanExpression"/>
        <module name="SimplifyBooleanReturn"/>
        <module name="StringLiteralEquality"/>
        <module name="UnusedLocalVariable"/>
        <module name="MethodLength">
            <property name="max" value="80"/>
        </module>
        <module name="IllegalImport">
            <property name="illegalPkgs" value="sun.security, sun.nio"/> <!-- sun.misc is exported, and has the only way to a signal -->
            <property name="illegalClasses" value="org.junit.jupiter.api.Disabled"/>
        </module>
        <module name="RegexpSinglelineJava">
            <property name="format" value="\.to(Lower|Upper)Case\(\)"/>
            <property name="message" value="The result depends on the machine's language: pass Locale.ROOT."/>
        </module>
        <module name="RegexpSinglelineJava">
            <property name="format" value="\.printStackTrace\(\)"/>
            <property name="message" value="Log the exception or throw it."/>
        </module>
    </module>
</module>
