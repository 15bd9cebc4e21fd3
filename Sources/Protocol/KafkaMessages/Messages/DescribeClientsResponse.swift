// swift-format-ignore-file
// Written by MessageCompiler from Schema/10076_DescribeClients.txt.
package import Bytes

/// The response of DescribeClients.
package struct DescribeClientsResponse: ResponseMessage {
    package static var apiKey: Int16 { 10076 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var connections: [Connections] = []
    package var partitions: [Partitions] = []

    package init() {}

    package init(errorCode: Int16 = 0, errorMessage: String? = nil, connections: [Connections] = [], partitions: [Partitions] = []) {
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.connections = connections
        self.partitions = partitions
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        connections = reader.structs(true, version)
        partitions = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.structs(connections, true, version)
        writer.structs(partitions, true, version)
        writer.noTags(true)
    }

    /// What one of `connections` holds.
    package struct Connections: Fields {
        package var user: String = ""
        package var clientId: String = ""
        package var software: String = ""
        package var softwareVersion: String = ""
        package var host: String = ""
        package var port: Int32 = 0
        package var listener: String = ""
        package var relay: Int32 = -1
        package var group: String = ""
        package var closedCount: Int32 = 0
        package var ageMs: Int64 = 0
        package var produceVersion: Int16 = -1
        package var fetchVersion: Int16 = -1
        package var unsupported: String = ""
        package var throttledMs: Int64 = 0
        package var isThrottled: Bool = false
        package var requests: Int64 = 0
        package var bytesIn: Int64 = 0
        package var bytesOut: Int64 = 0
        package var recordsIn: Int64 = 0

        package init() {}

        package init(user: String = "", clientId: String = "", software: String = "", softwareVersion: String = "", host: String = "", port: Int32 = 0, listener: String = "", relay: Int32 = -1, group: String = "", closedCount: Int32 = 0, ageMs: Int64 = 0, produceVersion: Int16 = -1, fetchVersion: Int16 = -1, unsupported: String = "", throttledMs: Int64 = 0, isThrottled: Bool = false, requests: Int64 = 0, bytesIn: Int64 = 0, bytesOut: Int64 = 0, recordsIn: Int64 = 0) {
            self.user = user
            self.clientId = clientId
            self.software = software
            self.softwareVersion = softwareVersion
            self.host = host
            self.port = port
            self.listener = listener
            self.relay = relay
            self.group = group
            self.closedCount = closedCount
            self.ageMs = ageMs
            self.produceVersion = produceVersion
            self.fetchVersion = fetchVersion
            self.unsupported = unsupported
            self.throttledMs = throttledMs
            self.isThrottled = isThrottled
            self.requests = requests
            self.bytesIn = bytesIn
            self.bytesOut = bytesOut
            self.recordsIn = recordsIn
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            user = reader.string(true)
            clientId = reader.string(true)
            software = reader.string(true)
            softwareVersion = reader.string(true)
            host = reader.string(true)
            port = reader.int32()
            listener = reader.string(true)
            relay = reader.int32()
            group = reader.string(true)
            closedCount = reader.int32()
            ageMs = reader.int64()
            produceVersion = reader.int16()
            fetchVersion = reader.int16()
            unsupported = reader.string(true)
            throttledMs = reader.int64()
            isThrottled = reader.bool()
            requests = reader.int64()
            bytesIn = reader.int64()
            bytesOut = reader.int64()
            recordsIn = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(user, true)
            writer.string(clientId, true)
            writer.string(software, true)
            writer.string(softwareVersion, true)
            writer.string(host, true)
            writer.int32(port)
            writer.string(listener, true)
            writer.int32(relay)
            writer.string(group, true)
            writer.int32(closedCount)
            writer.int64(ageMs)
            writer.int16(produceVersion)
            writer.int16(fetchVersion)
            writer.string(unsupported, true)
            writer.int64(throttledMs)
            writer.bool(isThrottled)
            writer.int64(requests)
            writer.int64(bytesIn)
            writer.int64(bytesOut)
            writer.int64(recordsIn)
            writer.noTags(true)
        }
    }

    /// What one of `partitions` holds.
    package struct Partitions: Fields {
        package var topic: String = ""
        package var partition: Int32 = 0
        package var bytesIn: Int64 = 0
        package var bytesOut: Int64 = 0
        package var recordsIn: Int64 = 0

        package init() {}

        package init(topic: String = "", partition: Int32 = 0, bytesIn: Int64 = 0, bytesOut: Int64 = 0, recordsIn: Int64 = 0) {
            self.topic = topic
            self.partition = partition
            self.bytesIn = bytesIn
            self.bytesOut = bytesOut
            self.recordsIn = recordsIn
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topic = reader.string(true)
            partition = reader.int32()
            bytesIn = reader.int64()
            bytesOut = reader.int64()
            recordsIn = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(topic, true)
            writer.int32(partition)
            writer.int64(bytesIn)
            writer.int64(bytesOut)
            writer.int64(recordsIn)
            writer.noTags(true)
        }
    }
}
