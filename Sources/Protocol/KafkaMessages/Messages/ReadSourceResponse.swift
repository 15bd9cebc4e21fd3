// swift-format-ignore-file
// Written by MessageCompiler from Schema/10074_ReadSource.txt.
package import Bytes

/// The response of ReadSource.
package struct ReadSourceResponse: ResponseMessage {
    package static var apiKey: Int16 { 10074 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var partitions: [Partitions] = []

    package init() {}

    package init(errorCode: Int16 = 0, partitions: [Partitions] = []) {
        self.errorCode = errorCode
        self.partitions = partitions
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        partitions = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.structs(partitions, true, version)
        writer.noTags(true)
    }

    /// What one of `partitions` holds.
    package struct Partitions: Fields {
        package var errorCode: Int16 = 0
        package var problem: String? = nil
        package var startOffset: Int64 = 0
        package var stableEnd: Int64 = 0
        package var purgeEnd: Int64 = 0
        package var purgeDigest: Int64 = 0
        package var round: Int64 = 0
        package var isQuiet: Bool = false
        package var isSettled: Bool = false
        package var nextOffset: Int64 = 0
        package var batches: [UInt8] = []
        package var expiredEnd: Int64 = 0

        package init() {}

        package init(errorCode: Int16 = 0, problem: String? = nil, startOffset: Int64 = 0, stableEnd: Int64 = 0, purgeEnd: Int64 = 0, purgeDigest: Int64 = 0, round: Int64 = 0, isQuiet: Bool = false, isSettled: Bool = false, nextOffset: Int64 = 0, batches: [UInt8] = [], expiredEnd: Int64 = 0) {
            self.errorCode = errorCode
            self.problem = problem
            self.startOffset = startOffset
            self.stableEnd = stableEnd
            self.purgeEnd = purgeEnd
            self.purgeDigest = purgeDigest
            self.round = round
            self.isQuiet = isQuiet
            self.isSettled = isSettled
            self.nextOffset = nextOffset
            self.batches = batches
            self.expiredEnd = expiredEnd
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            errorCode = reader.int16()
            problem = reader.optionalString(true, nullable: true)
            startOffset = reader.int64()
            stableEnd = reader.int64()
            purgeEnd = reader.int64()
            purgeDigest = reader.int64()
            round = reader.int64()
            isQuiet = reader.bool()
            isSettled = reader.bool()
            nextOffset = reader.int64()
            batches = reader.bytes(true)
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: expiredEnd = reader.int64()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.errorCode(errorCode)
            writer.optionalString(problem, true, nullable: true)
            writer.int64(startOffset)
            writer.int64(stableEnd)
            writer.int64(purgeEnd)
            writer.int64(purgeDigest)
            writer.int64(round)
            writer.bool(isQuiet)
            writer.bool(isSettled)
            writer.int64(nextOffset)
            writer.bytes(batches, true)
            var tags = writer.tags()
            if expiredEnd != 0 {
                writer.begin(0, &tags)
                writer.int64(expiredEnd)
                writer.end(&tags)
            }
        }
    }
}
