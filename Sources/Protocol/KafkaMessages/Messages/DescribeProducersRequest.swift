// swift-format-ignore-file
// Written by MessageCompiler from Schema/061_DescribeProducers.txt.
package import Bytes

/// The request of DescribeProducers.
package struct DescribeProducersRequest: RequestMessage {
    package typealias Response = DescribeProducersResponse
    package static var apiKey: Int16 { 61 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topics: [Topics] = []
    package var mirror: Mirror = Mirror()
    package var describesCopies: Bool = false

    package init() {}

    package init(topics: [Topics] = [], mirror: Mirror = Mirror(), describesCopies: Bool = false) {
        self.topics = topics
        self.mirror = mirror
        self.describesCopies = describesCopies
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topics = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10000: mirror = Mirror(fieldsFrom: &reader, version: version)
            case 10001: describesCopies = reader.bool()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.structs(topics, true, version)
        var tags = writer.tags()
        if !mirror.holdsDefaults {
            writer.begin(10000, &tags)
            mirror.encode(to: &writer, version: version)
            writer.end(&tags)
        }
        if describesCopies {
            writer.begin(10001, &tags)
            writer.bool(describesCopies)
            writer.end(&tags)
        }
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var name: String = ""
        package var partitionIndexes: [Int32] = []

        package init() {}

        package init(name: String = "", partitionIndexes: [Int32] = []) {
            self.name = name
            self.partitionIndexes = partitionIndexes
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            partitionIndexes = reader.int32s(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.int32s(partitionIndexes, true)
            writer.noTags(true)
        }
    }

    /// What `mirror` holds.
    package struct Mirror: Fields {
        package var id: Uuid = .zero
        package var leaseMs: Int32 = 0
        package var bytesPerSecond: Int64 = -1
        package var connections: Int32 = 0
        package var source: Source = Source()
        package var topics: [Topics] = []
        package var gap: String = ""
        package var schemasEnd: Int64 = -1
        package var deletionDelayMs: Int64 = 0

        package init() {}

        package init(id: Uuid = .zero, leaseMs: Int32 = 0, bytesPerSecond: Int64 = -1, connections: Int32 = 0, source: Source = Source(), topics: [Topics] = [], gap: String = "", schemasEnd: Int64 = -1, deletionDelayMs: Int64 = 0) {
            self.id = id
            self.leaseMs = leaseMs
            self.bytesPerSecond = bytesPerSecond
            self.connections = connections
            self.source = source
            self.topics = topics
            self.gap = gap
            self.schemasEnd = schemasEnd
            self.deletionDelayMs = deletionDelayMs
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            id = reader.uuid()
            leaseMs = reader.int32()
            bytesPerSecond = reader.int64()
            connections = reader.int32()
            source = Source(fieldsFrom: &reader, version: version)
            topics = reader.structs(true, version)
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 10000: gap = reader.string(true)
                case 10011: schemasEnd = reader.int64()
                case 10012: deletionDelayMs = reader.int64()
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(id)
            writer.int32(leaseMs)
            writer.int64(bytesPerSecond)
            writer.int32(connections)
            source.encode(to: &writer, version: version)
            writer.structs(topics, true, version)
            var tags = writer.tags()
            if !gap.isEmpty {
                writer.begin(10000, &tags)
                writer.string(gap, true)
                writer.end(&tags)
            }
            if schemasEnd != -1 {
                writer.begin(10011, &tags)
                writer.int64(schemasEnd)
                writer.end(&tags)
            }
            if deletionDelayMs != 0 {
                writer.begin(10012, &tags)
                writer.int64(deletionDelayMs)
                writer.end(&tags)
            }
        }

        var holdsDefaults: Bool { !(!id.isZero || leaseMs != 0 || bytesPerSecond != -1 || connections != 0 || !source.holdsDefaults || !topics.isEmpty || !gap.isEmpty || schemasEnd != -1 || deletionDelayMs != 0) }

        /// What `source` holds.
        package struct Source: Fields {
            package var brokers: String = ""
            package var timeoutMs: Int32 = 0
            package var clientId: String = ""
            package var softwareName: String = ""
            package var softwareVersion: String = ""
            package var mechanism: String = ""
            package var user: String = ""
            package var password: String = ""
            package var extensions: [Extensions] = []
            package var tls: Tls = Tls()

            package init() {}

            package init(brokers: String = "", timeoutMs: Int32 = 0, clientId: String = "", softwareName: String = "", softwareVersion: String = "", mechanism: String = "", user: String = "", password: String = "", extensions: [Extensions] = [], tls: Tls = Tls()) {
                self.brokers = brokers
                self.timeoutMs = timeoutMs
                self.clientId = clientId
                self.softwareName = softwareName
                self.softwareVersion = softwareVersion
                self.mechanism = mechanism
                self.user = user
                self.password = password
                self.extensions = extensions
                self.tls = tls
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                brokers = reader.string(true)
                timeoutMs = reader.int32()
                clientId = reader.string(true)
                softwareName = reader.string(true)
                softwareVersion = reader.string(true)
                mechanism = reader.string(true)
                user = reader.string(true)
                password = reader.string(true)
                extensions = reader.structs(true, version)
                tls = Tls(fieldsFrom: &reader, version: version)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.string(brokers, true)
                writer.int32(timeoutMs)
                writer.string(clientId, true)
                writer.string(softwareName, true)
                writer.string(softwareVersion, true)
                writer.string(mechanism, true)
                writer.string(user, true)
                writer.string(password, true)
                writer.structs(extensions, true, version)
                tls.encode(to: &writer, version: version)
                writer.noTags(true)
            }

            var holdsDefaults: Bool { !(!brokers.isEmpty || timeoutMs != 0 || !clientId.isEmpty || !softwareName.isEmpty || !softwareVersion.isEmpty || !mechanism.isEmpty || !user.isEmpty || !password.isEmpty || !extensions.isEmpty || !tls.holdsDefaults) }

            /// What one of `extensions` holds.
            package struct Extensions: Fields {
                package var name: String = ""
                package var value: String = ""

                package init() {}

                package init(name: String = "", value: String = "") {
                    self.name = name
                    self.value = value
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    name = reader.string(true)
                    value = reader.string(true)
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.string(name, true)
                    writer.string(value, true)
                    writer.noTags(true)
                }

                var holdsDefaults: Bool { !(!name.isEmpty || !value.isEmpty) }
            }

            /// What `tls` holds.
            package struct Tls: Fields {
                package var oldestVersion: Int16 = 0
                package var newestVersion: Int16 = 0
                package var cipherSuites: [String] = []
                package var checksHost: Bool = false
                package var checksServer: Bool = false
                package var key: [UInt8] = []
                package var keyPassword: String? = nil
                package var certificates: [UInt8] = []
                package var trusted: [Trusted] = []
                package var trustPassword: String? = nil

                package init() {}

                package init(oldestVersion: Int16 = 0, newestVersion: Int16 = 0, cipherSuites: [String] = [], checksHost: Bool = false, checksServer: Bool = false, key: [UInt8] = [], keyPassword: String? = nil, certificates: [UInt8] = [], trusted: [Trusted] = [], trustPassword: String? = nil) {
                    self.oldestVersion = oldestVersion
                    self.newestVersion = newestVersion
                    self.cipherSuites = cipherSuites
                    self.checksHost = checksHost
                    self.checksServer = checksServer
                    self.key = key
                    self.keyPassword = keyPassword
                    self.certificates = certificates
                    self.trusted = trusted
                    self.trustPassword = trustPassword
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    oldestVersion = reader.int16()
                    newestVersion = reader.int16()
                    cipherSuites = reader.strings(true)
                    checksHost = reader.bool()
                    checksServer = reader.bool()
                    key = reader.bytes(true)
                    keyPassword = reader.optionalString(true, nullable: true)
                    certificates = reader.bytes(true)
                    trusted = reader.structs(true, version)
                    trustPassword = reader.optionalString(true, nullable: true)
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int16(oldestVersion)
                    writer.int16(newestVersion)
                    writer.strings(cipherSuites, true)
                    writer.bool(checksHost)
                    writer.bool(checksServer)
                    writer.bytes(key, true)
                    writer.optionalString(keyPassword, true, nullable: true)
                    writer.bytes(certificates, true)
                    writer.structs(trusted, true, version)
                    writer.optionalString(trustPassword, true, nullable: true)
                    writer.noTags(true)
                }

                var holdsDefaults: Bool { !(oldestVersion != 0 || newestVersion != 0 || !cipherSuites.isEmpty || checksHost || checksServer || !key.isEmpty || keyPassword != nil || !certificates.isEmpty || !trusted.isEmpty || trustPassword != nil) }

                /// What one of `trusted` holds.
                package struct Trusted: Fields {
                    package var content: [UInt8] = []

                    package init() {}

                    package init(content: [UInt8] = []) {
                        self.content = content
                    }

                    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                        content = reader.bytes(true)
                        reader.skipTags(true)
                    }

                    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                        writer.bytes(content, true)
                        writer.noTags(true)
                    }

                    var holdsDefaults: Bool { !(!content.isEmpty) }
                }
            }
        }

        /// What one of `topics` holds.
        package struct Topics: Fields {
            package var name: String = ""
            package var topicId: Uuid = .zero
            package var originalId: Uuid = .zero
            package var partitionCount: Int32 = 0

            package init() {}

            package init(name: String = "", topicId: Uuid = .zero, originalId: Uuid = .zero, partitionCount: Int32 = 0) {
                self.name = name
                self.topicId = topicId
                self.originalId = originalId
                self.partitionCount = partitionCount
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                name = reader.string(true)
                topicId = reader.uuid()
                originalId = reader.uuid()
                partitionCount = reader.int32()
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.string(name, true)
                writer.uuid(topicId)
                writer.uuid(originalId)
                writer.int32(partitionCount)
                writer.noTags(true)
            }

            var holdsDefaults: Bool { !(!name.isEmpty || !topicId.isZero || !originalId.isZero || partitionCount != 0) }
        }
    }
}
