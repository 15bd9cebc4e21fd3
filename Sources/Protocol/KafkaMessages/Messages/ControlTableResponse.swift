// swift-format-ignore-file
// Written by MessageCompiler from Schema/10075_ControlTable.txt.
package import Bytes

/// The response of ControlTable.
package struct ControlTableResponse: ResponseMessage {
    package static var apiKey: Int16 { 10075 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var partitionCount: Int32 = 0
    package var targetCount: Int32 = 0
    package var isRescaled: Bool = false
    package var phase: String = ""
    package var isPutOff: Bool = false
    package var partitions: [Partitions] = []
    package var skippedCount: Int64 = 0

    package init() {}

    package init(errorCode: Int16 = 0, errorMessage: String? = nil, partitionCount: Int32 = 0, targetCount: Int32 = 0, isRescaled: Bool = false, phase: String = "", isPutOff: Bool = false, partitions: [Partitions] = [], skippedCount: Int64 = 0) {
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.partitionCount = partitionCount
        self.targetCount = targetCount
        self.isRescaled = isRescaled
        self.phase = phase
        self.isPutOff = isPutOff
        self.partitions = partitions
        self.skippedCount = skippedCount
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        partitionCount = reader.int32()
        targetCount = reader.int32()
        isRescaled = reader.bool()
        phase = reader.string(true)
        isPutOff = reader.bool()
        partitions = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: skippedCount = reader.int64()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.int32(partitionCount)
        writer.int32(targetCount)
        writer.bool(isRescaled)
        writer.string(phase, true)
        writer.bool(isPutOff)
        writer.structs(partitions, true, version)
        var tags = writer.tags()
        if skippedCount != 0 {
            writer.begin(0, &tags)
            writer.int64(skippedCount)
            writer.end(&tags)
        }
    }

    /// What one of `partitions` holds.
    package struct Partitions: Fields {
        package var index: Int32 = 0
        package var committedEnd: Int64 = -1
        package var sourceEnd: Int64 = -1
        package var isQuiet: Bool = false
        package var isStopped: Bool = false
        package var problem: String? = nil

        package init() {}

        package init(index: Int32 = 0, committedEnd: Int64 = -1, sourceEnd: Int64 = -1, isQuiet: Bool = false, isStopped: Bool = false, problem: String? = nil) {
            self.index = index
            self.committedEnd = committedEnd
            self.sourceEnd = sourceEnd
            self.isQuiet = isQuiet
            self.isStopped = isStopped
            self.problem = problem
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            index = reader.int32()
            committedEnd = reader.int64()
            sourceEnd = reader.int64()
            isQuiet = reader.bool()
            isStopped = reader.bool()
            problem = reader.optionalString(true, nullable: true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(index)
            writer.int64(committedEnd)
            writer.int64(sourceEnd)
            writer.bool(isQuiet)
            writer.bool(isStopped)
            writer.optionalString(problem, true, nullable: true)
            writer.noTags(true)
        }
    }
}
