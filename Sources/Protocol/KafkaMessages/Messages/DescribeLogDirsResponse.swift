// swift-format-ignore-file
// Written by MessageCompiler from Schema/035_DescribeLogDirs.txt.
package import Bytes

/// The response of DescribeLogDirs.
package struct DescribeLogDirsResponse: ResponseMessage {
    package static var apiKey: Int16 { 35 }
    package static var versions: ClosedRange<Int16> { 1...5 }
    package static var flexibleFrom: Int16 { 2 }

    package var throttleTimeMs: Int32 = 0
    /// In versions 3+.
    package var errorCode: Int16 = 0
    package var results: [Results] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, results: [Results] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.results = results
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 2
        throttleTimeMs = reader.int32()
        if version >= 3 {
            errorCode = reader.int16()
        }
        results = reader.structs(flexible, version)
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 2
        writer.int32(throttleTimeMs)
        if version >= 3 {
            writer.errorCode(errorCode)
        }
        writer.structs(results, flexible, version)
        writer.noTags(flexible)
    }

    /// What one of `results` holds.
    package struct Results: Fields {
        package var errorCode: Int16 = 0
        package var logDir: String = ""
        package var topics: [Topics] = []
        /// In versions 4+.
        package var totalBytes: Int64 = -1
        /// In versions 4+.
        package var usableBytes: Int64 = -1
        /// In versions 5+.
        package var isCordoned: Bool = false

        package init() {}

        package init(errorCode: Int16 = 0, logDir: String = "", topics: [Topics] = [], totalBytes: Int64 = -1, usableBytes: Int64 = -1, isCordoned: Bool = false) {
            self.errorCode = errorCode
            self.logDir = logDir
            self.topics = topics
            self.totalBytes = totalBytes
            self.usableBytes = usableBytes
            self.isCordoned = isCordoned
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 2
            errorCode = reader.int16()
            logDir = reader.string(flexible)
            topics = reader.structs(flexible, version)
            if version >= 4 {
                totalBytes = reader.int64()
                usableBytes = reader.int64()
            }
            if version >= 5 {
                isCordoned = reader.bool()
            }
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 2
            writer.errorCode(errorCode)
            writer.string(logDir, flexible)
            writer.structs(topics, flexible, version)
            if version >= 4 {
                writer.int64(totalBytes)
                writer.int64(usableBytes)
            }
            if version >= 5 {
                writer.bool(isCordoned)
            }
            writer.noTags(flexible)
        }

        /// What one of `topics` holds.
        package struct Topics: Fields {
            package var name: String = ""
            package var partitions: [Partitions] = []

            package init() {}

            package init(name: String = "", partitions: [Partitions] = []) {
                self.name = name
                self.partitions = partitions
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 2
                name = reader.string(flexible)
                partitions = reader.structs(flexible, version)
                reader.skipTags(flexible)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 2
                writer.string(name, flexible)
                writer.structs(partitions, flexible, version)
                writer.noTags(flexible)
            }

            /// What one of `partitions` holds.
            package struct Partitions: Fields {
                package var partitionIndex: Int32 = 0
                package var partitionSize: Int64 = 0
                package var offsetLag: Int64 = 0
                package var isFutureKey: Bool = false
                /// In versions 2+.
                package var storedBytes: Int64 = -1

                package init() {}

                package init(partitionIndex: Int32 = 0, partitionSize: Int64 = 0, offsetLag: Int64 = 0, isFutureKey: Bool = false, storedBytes: Int64 = -1) {
                    self.partitionIndex = partitionIndex
                    self.partitionSize = partitionSize
                    self.offsetLag = offsetLag
                    self.isFutureKey = isFutureKey
                    self.storedBytes = storedBytes
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    let flexible = version >= 2
                    partitionIndex = reader.int32()
                    partitionSize = reader.int64()
                    offsetLag = reader.int64()
                    isFutureKey = reader.bool()
                    if flexible {
                        var tags = reader.tags()
                        while let tag = reader.next(&tags) {
                            switch tag {
                            case 10000: storedBytes = reader.int64()
                            default: break
                            }
                        }
                    }
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    let flexible = version >= 2
                    writer.int32(partitionIndex)
                    writer.int64(partitionSize)
                    writer.int64(offsetLag)
                    writer.bool(isFutureKey)
                    if flexible {
                        var tags = writer.tags()
                        if storedBytes != -1 {
                            writer.begin(10000, &tags)
                            writer.int64(storedBytes)
                            writer.end(&tags)
                        }
                    }
                }
            }
        }
    }
}
