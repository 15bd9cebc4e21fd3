// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct RegisterBrokerRecord: TypedMessage {
    package static var recordType: Int16 { 0 }
    package static var versions: ClosedRange<Int16> { 0...4 }
    package static var flexibleFrom: Int16 { 0 }

    package var brokerId: Int32 = 0
    /// In versions 2+.
    package var isMigratingZkBroker: Bool = false
    package var incarnationId: Uuid = .zero
    package var brokerEpoch: Int64 = 0
    package var endPoints: [EndPoints] = []
    package var features: [Features] = []
    package var rack: String? = ""
    package var fenced: Bool = true
    /// In versions 1+.
    package var inControlledShutdown: Bool = false
    /// In versions 3+.
    package var logDirs: [Uuid] = []
    /// In versions 4+.
    package var cordonedLogDirs: [Uuid]? = nil
    package var servedEpoch: Int64 = -1
    package var servedDirs: [Uuid] = []
    package var storedOffset: Int64 = -1
    package var relayPorts: String = ""
    package var settings: [String] = []
    package var heldOut: Int8 = 0

    package init() {}

    package init(brokerId: Int32 = 0, isMigratingZkBroker: Bool = false, incarnationId: Uuid = .zero, brokerEpoch: Int64 = 0, endPoints: [EndPoints] = [], features: [Features] = [], rack: String? = "", fenced: Bool = true, inControlledShutdown: Bool = false, logDirs: [Uuid] = [], cordonedLogDirs: [Uuid]? = nil, servedEpoch: Int64 = -1, servedDirs: [Uuid] = [], storedOffset: Int64 = -1, relayPorts: String = "", settings: [String] = [], heldOut: Int8 = 0) {
        self.brokerId = brokerId
        self.isMigratingZkBroker = isMigratingZkBroker
        self.incarnationId = incarnationId
        self.brokerEpoch = brokerEpoch
        self.endPoints = endPoints
        self.features = features
        self.rack = rack
        self.fenced = fenced
        self.inControlledShutdown = inControlledShutdown
        self.logDirs = logDirs
        self.cordonedLogDirs = cordonedLogDirs
        self.servedEpoch = servedEpoch
        self.servedDirs = servedDirs
        self.storedOffset = storedOffset
        self.relayPorts = relayPorts
        self.settings = settings
        self.heldOut = heldOut
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        if version >= 2 {
            isMigratingZkBroker = reader.bool()
        }
        incarnationId = reader.uuid()
        brokerEpoch = reader.int64()
        endPoints = reader.structs(true, version)
        features = reader.structs(true, version)
        rack = reader.optionalString(true, nullable: true)
        fenced = reader.bool()
        if version >= 1 {
            inControlledShutdown = reader.bool()
        }
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0 where version >= 3: logDirs = reader.uuids(true)
            case 1 where version >= 4: cordonedLogDirs = reader.optionalUuids(true, nullable: true)
            case 10020: servedEpoch = reader.int64()
            case 10021: servedDirs = reader.uuids(true)
            case 10022: storedOffset = reader.int64()
            case 10030: relayPorts = reader.string(true)
            case 10031: settings = reader.strings(true)
            case 10032: heldOut = reader.int8()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        if version >= 2 {
            writer.bool(isMigratingZkBroker)
        }
        writer.uuid(incarnationId)
        writer.int64(brokerEpoch)
        writer.structs(endPoints, true, version)
        writer.structs(features, true, version)
        writer.optionalString(rack, true, nullable: true)
        writer.bool(fenced)
        if version >= 1 {
            writer.bool(inControlledShutdown)
        }
        var tags = writer.tags()
        if version >= 3, !logDirs.isEmpty {
            writer.begin(0, &tags)
            writer.uuids(logDirs, true)
            writer.end(&tags)
        }
        if version >= 4, cordonedLogDirs != nil {
            writer.begin(1, &tags)
            writer.optionalUuids(cordonedLogDirs, true, nullable: true)
            writer.end(&tags)
        }
        if servedEpoch != -1 {
            writer.begin(10020, &tags)
            writer.int64(servedEpoch)
            writer.end(&tags)
        }
        if !servedDirs.isEmpty {
            writer.begin(10021, &tags)
            writer.uuids(servedDirs, true)
            writer.end(&tags)
        }
        if storedOffset != -1 {
            writer.begin(10022, &tags)
            writer.int64(storedOffset)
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
        if heldOut != 0 {
            writer.begin(10032, &tags)
            writer.int8(heldOut)
            writer.end(&tags)
        }
    }

    /// What one of `endPoints` holds.
    package struct EndPoints: Fields {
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
}
