// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsTaskEpochs` hold.
package struct StreamsTaskEpochs: Fields, Equatable {
    package var subtopologyId: String = ""
    package var partitions: [Int32] = []
    package var assignmentEpochs: [Int32]? = nil

    package init() {}

    package init(subtopologyId: String = "", partitions: [Int32] = [], assignmentEpochs: [Int32]? = nil) {
        self.subtopologyId = subtopologyId
        self.partitions = partitions
        self.assignmentEpochs = assignmentEpochs
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        subtopologyId = reader.string(true)
        partitions = reader.int32s(true)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: assignmentEpochs = reader.optionalInt32s(true, nullable: true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(subtopologyId, true)
        writer.int32s(partitions, true)
        var tags = writer.tags()
        if assignmentEpochs != nil {
            writer.begin(0, &tags)
            writer.optionalInt32s(assignmentEpochs, true, nullable: true)
            writer.end(&tags)
        }
    }
}
