// swift-format-ignore-file
// Written by MessageCompiler from Schema/060_DescribeCluster.txt.
package import Bytes

/// The response of DescribeCluster.
package struct DescribeClusterResponse: ResponseMessage {
    package static var apiKey: Int16 { 60 }
    package static var versions: ClosedRange<Int16> { 0...2 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    /// In versions 1+.
    package var endpointType: Int8 = 1
    package var clusterId: String = ""
    package var controllerId: Int32 = -1
    package var brokers: [Brokers] = []
    package var clusterAuthorizedOperations: Int32 = -2147483648
    package var registryUrls: [String] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, errorMessage: String? = nil, endpointType: Int8 = 1, clusterId: String = "", controllerId: Int32 = -1, brokers: [Brokers] = [], clusterAuthorizedOperations: Int32 = -2147483648, registryUrls: [String] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.endpointType = endpointType
        self.clusterId = clusterId
        self.controllerId = controllerId
        self.brokers = brokers
        self.clusterAuthorizedOperations = clusterAuthorizedOperations
        self.registryUrls = registryUrls
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        if version >= 1 {
            endpointType = reader.int8()
        }
        clusterId = reader.string(true)
        controllerId = reader.int32()
        brokers = reader.structs(true, version)
        clusterAuthorizedOperations = reader.int32()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10000: registryUrls = reader.strings(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        if version >= 1 {
            writer.int8(endpointType)
        }
        writer.string(clusterId, true)
        writer.int32(controllerId)
        writer.structs(brokers, true, version)
        writer.int32(clusterAuthorizedOperations)
        var tags = writer.tags()
        if !registryUrls.isEmpty {
            writer.begin(10000, &tags)
            writer.strings(registryUrls, true)
            writer.end(&tags)
        }
    }

    /// What one of `brokers` holds.
    package struct Brokers: Fields {
        package var brokerId: Int32 = 0
        package var host: String = ""
        package var port: Int32 = 0
        package var rack: String? = nil
        /// In versions 2+.
        package var isFenced: Bool = false

        package init() {}

        package init(brokerId: Int32 = 0, host: String = "", port: Int32 = 0, rack: String? = nil, isFenced: Bool = false) {
            self.brokerId = brokerId
            self.host = host
            self.port = port
            self.rack = rack
            self.isFenced = isFenced
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            brokerId = reader.int32()
            host = reader.string(true)
            port = reader.int32()
            rack = reader.optionalString(true, nullable: true)
            if version >= 2 {
                isFenced = reader.bool()
            }
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(brokerId)
            writer.string(host, true)
            writer.int32(port)
            writer.optionalString(rack, true, nullable: true)
            if version >= 2 {
                writer.bool(isFenced)
            }
            writer.noTags(true)
        }
    }
}
