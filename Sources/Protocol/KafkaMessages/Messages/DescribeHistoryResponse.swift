// swift-format-ignore-file
// Written by MessageCompiler from Schema/10069_DescribeHistory.txt.
package import Bytes

/// The response of DescribeHistory.
package struct DescribeHistoryResponse: ResponseMessage {
    package static var apiKey: Int16 { 10069 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var isKept: Bool = false
    package var samples: [Samples] = []

    package init() {}

    package init(errorCode: Int16 = 0, isKept: Bool = false, samples: [Samples] = []) {
        self.errorCode = errorCode
        self.isKept = isKept
        self.samples = samples
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        isKept = reader.bool()
        samples = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.bool(isKept)
        writer.structs(samples, true, version)
        writer.noTags(true)
    }

    /// What one of `samples` holds.
    package struct Samples: Fields {
        package var timeMs: Int64 = 0
        package var bytesIn: Double = 0
        package var bytesOut: Double = 0
        package var recordsIn: Double = 0
        package var requests: Double = 0
        package var produceMedianMicros: Int64 = -1
        package var produceTailMicros: Int64 = -1
        package var diskUsed: Int64 = -1
        package var diskTotal: Int64 = -1
        package var logBytes: Int64 = 0

        package init() {}

        package init(timeMs: Int64 = 0, bytesIn: Double = 0, bytesOut: Double = 0, recordsIn: Double = 0, requests: Double = 0, produceMedianMicros: Int64 = -1, produceTailMicros: Int64 = -1, diskUsed: Int64 = -1, diskTotal: Int64 = -1, logBytes: Int64 = 0) {
            self.timeMs = timeMs
            self.bytesIn = bytesIn
            self.bytesOut = bytesOut
            self.recordsIn = recordsIn
            self.requests = requests
            self.produceMedianMicros = produceMedianMicros
            self.produceTailMicros = produceTailMicros
            self.diskUsed = diskUsed
            self.diskTotal = diskTotal
            self.logBytes = logBytes
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            timeMs = reader.int64()
            bytesIn = reader.float64()
            bytesOut = reader.float64()
            recordsIn = reader.float64()
            requests = reader.float64()
            produceMedianMicros = reader.int64()
            produceTailMicros = reader.int64()
            diskUsed = reader.int64()
            diskTotal = reader.int64()
            logBytes = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int64(timeMs)
            writer.float64(bytesIn)
            writer.float64(bytesOut)
            writer.float64(recordsIn)
            writer.float64(requests)
            writer.int64(produceMedianMicros)
            writer.int64(produceTailMicros)
            writer.int64(diskUsed)
            writer.int64(diskTotal)
            writer.int64(logBytes)
            writer.noTags(true)
        }
    }
}
