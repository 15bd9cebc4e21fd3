// swift-format-ignore-file
// Written by MessageCompiler from Schema/003_Metadata.txt.
package import Bytes

/// The request of Metadata.
package struct MetadataRequest: RequestMessage {
    package typealias Response = MetadataResponse
    package static var apiKey: Int16 { 3 }
    package static var versions: ClosedRange<Int16> { 0...13 }
    package static var flexibleFrom: Int16 { 9 }

    package var topics: [Topics]? = []
    /// In versions 4+.
    package var allowAutoTopicCreation: Bool = true
    /// In versions 8-10.
    package var includeClusterAuthorizedOperations: Bool = false
    /// In versions 8+.
    package var includeTopicAuthorizedOperations: Bool = false
    /// In versions 9+.
    package var includeLossCounts: Bool = false

    package init() {}

    package init(topics: [Topics]? = [], allowAutoTopicCreation: Bool = true, includeClusterAuthorizedOperations: Bool = false, includeTopicAuthorizedOperations: Bool = false, includeLossCounts: Bool = false) {
        self.topics = topics
        self.allowAutoTopicCreation = allowAutoTopicCreation
        self.includeClusterAuthorizedOperations = includeClusterAuthorizedOperations
        self.includeTopicAuthorizedOperations = includeTopicAuthorizedOperations
        self.includeLossCounts = includeLossCounts
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 9
        topics = reader.optionalStructs(flexible, nullable: version >= 1, version)
        if version >= 4 {
            allowAutoTopicCreation = reader.bool()
        }
        if (version >= 8 && version <= 10) {
            includeClusterAuthorizedOperations = reader.bool()
        }
        if version >= 8 {
            includeTopicAuthorizedOperations = reader.bool()
        }
        if flexible {
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 10000: includeLossCounts = reader.bool()
                default: break
                }
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 9
        writer.optionalStructs(topics, flexible, nullable: version >= 1, version)
        if version >= 4 {
            writer.bool(allowAutoTopicCreation)
        }
        if (version >= 8 && version <= 10) {
            writer.bool(includeClusterAuthorizedOperations)
        }
        if version >= 8 {
            writer.bool(includeTopicAuthorizedOperations)
        }
        if flexible {
            var tags = writer.tags()
            if includeLossCounts {
                writer.begin(10000, &tags)
                writer.bool(includeLossCounts)
                writer.end(&tags)
            }
        }
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        /// In versions 10+.
        package var topicId: Uuid = .zero
        package var name: String? = ""

        package init() {}

        package init(topicId: Uuid = .zero, name: String? = "") {
            self.topicId = topicId
            self.name = name
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 9
            if version >= 10 {
                topicId = reader.uuid()
            }
            name = reader.optionalString(flexible, nullable: version >= 10)
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 9
            if version >= 10 {
                writer.uuid(topicId)
            }
            writer.optionalString(name, flexible, nullable: version >= 10)
            writer.noTags(flexible)
        }
    }
}
