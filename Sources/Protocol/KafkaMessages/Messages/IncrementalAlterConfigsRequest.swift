// swift-format-ignore-file
// Written by MessageCompiler from Schema/044_IncrementalAlterConfigs.txt.
package import Bytes

/// The request of IncrementalAlterConfigs.
package struct IncrementalAlterConfigsRequest: RequestMessage {
    package typealias Response = IncrementalAlterConfigsResponse
    package static var apiKey: Int16 { 44 }
    package static var versions: ClosedRange<Int16> { 0...1 }
    package static var flexibleFrom: Int16 { 1 }

    package var resources: [Resources] = []
    package var validateOnly: Bool = false

    package init() {}

    package init(resources: [Resources] = [], validateOnly: Bool = false) {
        self.resources = resources
        self.validateOnly = validateOnly
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 1
        resources = reader.structs(flexible, version)
        validateOnly = reader.bool()
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 1
        writer.structs(resources, flexible, version)
        writer.bool(validateOnly)
        writer.noTags(flexible)
    }

    /// What one of `resources` holds.
    package struct Resources: Fields {
        package var resourceType: Int8 = 0
        package var resourceName: String = ""
        package var configs: [Configs] = []
        /// In versions 1+.
        package var topicId: Uuid = .zero

        package init() {}

        package init(resourceType: Int8 = 0, resourceName: String = "", configs: [Configs] = [], topicId: Uuid = .zero) {
            self.resourceType = resourceType
            self.resourceName = resourceName
            self.configs = configs
            self.topicId = topicId
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 1
            resourceType = reader.int8()
            resourceName = reader.string(flexible)
            configs = reader.structs(flexible, version)
            if flexible {
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 10000: topicId = reader.uuid()
                    default: break
                    }
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 1
            writer.int8(resourceType)
            writer.string(resourceName, flexible)
            writer.structs(configs, flexible, version)
            if flexible {
                var tags = writer.tags()
                if !topicId.isZero {
                    writer.begin(10000, &tags)
                    writer.uuid(topicId)
                    writer.end(&tags)
                }
            }
        }

        /// What one of `configs` holds.
        package struct Configs: Fields {
            package var name: String = ""
            package var configOperation: Int8 = 0
            package var value: String? = ""

            package init() {}

            package init(name: String = "", configOperation: Int8 = 0, value: String? = "") {
                self.name = name
                self.configOperation = configOperation
                self.value = value
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 1
                name = reader.string(flexible)
                configOperation = reader.int8()
                value = reader.optionalString(flexible, nullable: true)
                reader.skipTags(flexible)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 1
                writer.string(name, flexible)
                writer.int8(configOperation)
                writer.optionalString(value, flexible, nullable: true)
                writer.noTags(flexible)
            }
        }
    }
}
