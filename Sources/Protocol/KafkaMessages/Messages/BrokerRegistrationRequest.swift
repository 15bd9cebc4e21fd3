// swift-format-ignore-file
// Written by MessageCompiler from Schema/062_BrokerRegistration.txt.
package import Bytes

/// The request of BrokerRegistration.
package struct BrokerRegistrationRequest: RequestMessage {
    package typealias Response = BrokerRegistrationResponse
    package static var apiKey: Int16 { 62 }
    package static var versions: ClosedRange<Int16> { 0...4 }
    package static var flexibleFrom: Int16 { 0 }

    package var brokerId: Int32 = 0
    package var clusterId: String = ""
    package var incarnationId: Uuid = .zero
    package var listeners: [Listeners] = []
    package var features: [Features] = []
    package var rack: String? = ""
    /// In versions 1+.
    package var isMigratingZkBroker: Bool = false
    /// In versions 2+.
    package var logDirs: [Uuid] = []
    /// In versions 3+.
    package var previousBrokerEpoch: Int64 = -1
    package var storedEpochs: [StoredEpochs] = []
    package var hasAbandonedHistory: Bool = false
    package var isRestored: Bool = false
    package var doubtfulLogs: [DoubtfulLogs] = []
    package var relayPorts: String = ""
    package var settings: [String] = []

    package init() {}

    package init(brokerId: Int32 = 0, clusterId: String = "", incarnationId: Uuid = .zero, listeners: [Listeners] = [], features: [Features] = [], rack: String? = "", isMigratingZkBroker: Bool = false, logDirs: [Uuid] = [], previousBrokerEpoch: Int64 = -1, storedEpochs: [StoredEpochs] = [], hasAbandonedHistory: Bool = false, isRestored: Bool = false, doubtfulLogs: [DoubtfulLogs] = [], relayPorts: String = "", settings: [String] = []) {
        self.brokerId = brokerId
        self.clusterId = clusterId
        self.incarnationId = incarnationId
        self.listeners = listeners
        self.features = features
        self.rack = rack
        self.isMigratingZkBroker = isMigratingZkBroker
        self.logDirs = logDirs
        self.previousBrokerEpoch = previousBrokerEpoch
        self.storedEpochs = storedEpochs
        self.hasAbandonedHistory = hasAbandonedHistory
        self.isRestored = isRestored
        self.doubtfulLogs = doubtfulLogs
        self.relayPorts = relayPorts
        self.settings = settings
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        clusterId = reader.string(true)
        incarnationId = reader.uuid()
        listeners = reader.structs(true, version)
        features = reader.structs(true, version)
        rack = reader.optionalString(true, nullable: true)
        if version >= 1 {
            isMigratingZkBroker = reader.bool()
        }
        if version >= 2 {
            logDirs = reader.uuids(true)
        }
        if version >= 3 {
            previousBrokerEpoch = reader.int64()
        }
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10020: storedEpochs = reader.structs(true, version)
            case 10021: hasAbandonedHistory = reader.bool()
            case 10022: isRestored = reader.bool()
            case 10023: doubtfulLogs = reader.structs(true, version)
            case 10030: relayPorts = reader.string(true)
            case 10031: settings = reader.strings(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        writer.string(clusterId, true)
        writer.uuid(incarnationId)
        writer.structs(listeners, true, version)
        writer.structs(features, true, version)
        writer.optionalString(rack, true, nullable: true)
        if version >= 1 {
            writer.bool(isMigratingZkBroker)
        }
        if version >= 2 {
            writer.uuids(logDirs, true)
        }
        if version >= 3 {
            writer.int64(previousBrokerEpoch)
        }
        var tags = writer.tags()
        if !storedEpochs.isEmpty {
            writer.begin(10020, &tags)
            writer.structs(storedEpochs, true, version)
            writer.end(&tags)
        }
        if hasAbandonedHistory {
            writer.begin(10021, &tags)
            writer.bool(hasAbandonedHistory)
            writer.end(&tags)
        }
        if isRestored {
            writer.begin(10022, &tags)
            writer.bool(isRestored)
            writer.end(&tags)
        }
        if !doubtfulLogs.isEmpty {
            writer.begin(10023, &tags)
            writer.structs(doubtfulLogs, true, version)
            writer.end(&tags)
        }
        if !relayPorts.isEmpty {
            writer.begin(10030, &tags)
            writer.string(relayPorts, true)
            writer.end(&tags)
        }
        if !settings.isEmpty {
            writer.begin(10031, &tags)
            writer.strings(settings, true)
            writer.end(&tags)
        }
    }

    /// What one of `listeners` holds.
    package struct Listeners: Fields {
        package var name: String = ""
        package var host: String = ""
        package var port: UInt16 = 0
        package var securityProtocol: Int16 = 0

        package init() {}

        package init(name: String = "", host: String = "", port: UInt16 = 0, securityProtocol: Int16 = 0) {
            self.name = name
            self.host = host
            self.port = port
            self.securityProtocol = securityProtocol
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            host = reader.string(true)
            port = reader.uint16()
            securityProtocol = reader.int16()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.string(host, true)
            writer.uint16(port)
            writer.int16(securityProtocol)
            writer.noTags(true)
        }
    }

    /// What one of `features` holds.
    package struct Features: Fields {
        package var name: String = ""
        package var minSupportedVersion: Int16 = 0
        package var maxSupportedVersion: Int16 = 0

        package init() {}

        package init(name: String = "", minSupportedVersion: Int16 = 0, maxSupportedVersion: Int16 = 0) {
            self.name = name
            self.minSupportedVersion = minSupportedVersion
            self.maxSupportedVersion = maxSupportedVersion
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            minSupportedVersion = reader.int16()
            maxSupportedVersion = reader.int16()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.int16(minSupportedVersion)
            writer.int16(maxSupportedVersion)
            writer.noTags(true)
        }
    }

    /// What one of `storedEpochs` holds.
    package struct StoredEpochs: Fields {
        package var ids: [Uuid] = []
        package var brokerEpoch: Int64 = 0

        package init() {}

        package init(ids: [Uuid] = [], brokerEpoch: Int64 = 0) {
            self.ids = ids
            self.brokerEpoch = brokerEpoch
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            ids = reader.uuids(true)
            brokerEpoch = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuids(ids, true)
            writer.int64(brokerEpoch)
            writer.noTags(true)
        }
    }

    /// What one of `doubtfulLogs` holds.
    package struct DoubtfulLogs: Fields {
        package var topicId: Uuid = .zero
        package var partitionIndex: Int32 = 0
        package var isShortened: Bool = false

        package init() {}

        package init(topicId: Uuid = .zero, partitionIndex: Int32 = 0, isShortened: Bool = false) {
            self.topicId = topicId
            self.partitionIndex = partitionIndex
            self.isShortened = isShortened
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partitionIndex = reader.int32()
            isShortened = reader.bool()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int32(partitionIndex)
            writer.bool(isShortened)
            writer.noTags(true)
        }
    }
}
