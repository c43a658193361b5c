package dev.waterwheel.launcher.connectors.cdc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class LogSourceTest {
    @Test
    void theOffsetOfChangeCaptureIsFoundInBothKindsOfState() {
        String ofFunction = "{\"sourcePartition\":{\"server\":\"s\"},\"sourceOffset\":{\"lsn_proc\":5,\"lsn\":27}}";
        String ofSplit = "\0\fstream-split\0\0\1\0\30{\"lsn\":\"28\",\"txId\":\"3\"}\1\0\14{\"lsn\":\"-1\"}";
        assertEquals("27", LogSource.valueOf("lsn", LogSource.offsetIn(ofFunction)));
        assertEquals("28", LogSource.valueOf("lsn", LogSource.offsetIn(ofSplit)));
        assertEquals("", LogSource.offsetIn("\0\10orders:0{\"lsn\":\"28\"}"));
    }
}
