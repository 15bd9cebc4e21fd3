// swift-format-ignore-file
// Written by MessageCompiler from Schema/10073_Relay.txt.
package import Bytes

/// The request of Relay.
package struct RelayRequest: RequestMessage {
    package typealias Response = RelayResponse
    package static var apiKey: Int16 { 10073 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var sequence: Int64 = 0
    package var client: Client? = nil
    package var maxRecordBytes: Int32 = 0
    package var wantsPlainBytes: Bool = false
    package var frame: RelayedFrame = RelayedFrame()
    package var epoch: Int32 = -1
    package var isBundle: Bool = false
    package var prober: Int32 = -1
    package var unreachable: [Int32] = []

    package init() {}

    package init(sequence: Int64 = 0, client: Client? = nil, maxRecordBytes: Int32 = 0, wantsPlainBytes: Bool = false, frame: RelayedFrame = RelayedFrame(), epoch: Int32 = -1, isBundle: Bool = false, prober: Int32 = -1, unreachable: [Int32] = []) {
        self.sequence = sequence
        self.client = client
        self.maxRecordBytes = maxRecordBytes
        self.wantsPlainBytes = wantsPlainBytes
        self.frame = frame
        self.epoch = epoch
        self.isBundle = isBundle
        self.prober = prober
        self.unreachable = unreachable
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        sequence = reader.int64()
        client = reader.optionalStruct(version)
        maxRecordBytes = reader.int32()
        wantsPlainBytes = reader.bool()
        frame = RelayedFrame(fieldsFrom: &reader, version: version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: epoch = reader.int32()
            case 1: isBundle = reader.bool()
            case 2: prober = reader.int32()
            case 3: unreachable = reader.int32s(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int64(sequence)
        writer.optionalStruct(client, version)
        writer.int32(maxRecordBytes)
        writer.bool(wantsPlainBytes)
        frame.encode(to: &writer, version: version)
        var tags = writer.tags()
        if epoch != -1 {
            writer.begin(0, &tags)
            writer.int32(epoch)
            writer.end(&tags)
        }
        if isBundle {
            writer.begin(1, &tags)
            writer.bool(isBundle)
            writer.end(&tags)
        }
        if prober != -1 {
            writer.begin(2, &tags)
            writer.int32(prober)
            writer.end(&tags)
        }
        if !unreachable.isEmpty {
            writer.begin(3, &tags)
            writer.int32s(unreachable, true)
            writer.end(&tags)
        }
    }

    /// What `client` holds.
    package struct Client: Fields {
        package var relayId: Int32 = 0
        package var principalType: String = ""
        package var principalName: String = ""
        package var groups: [String] = []
        package var usesToken: Bool = false
        package var hostAddress: [UInt8] = []
        package var port: UInt16 = 0
        package var listener: String = ""
        package var securityProtocol: Int16 = 0
        package var softwareName: String = ""
        package var softwareVersion: String = ""

        package init() {}

        package init(relayId: Int32 = 0, principalType: String = "", principalName: String = "", groups: [String] = [], usesToken: Bool = false, hostAddress: [UInt8] = [], port: UInt16 = 0, listener: String = "", securityProtocol: Int16 = 0, softwareName: String = "", softwareVersion: String = "") {
            self.relayId = relayId
            self.principalType = principalType
            self.principalName = principalName
            self.groups = groups
            self.usesToken = usesToken
            self.hostAddress = hostAddress
            self.port = port
            self.listener = listener
            self.securityProtocol = securityProtocol
            self.softwareName = softwareName
            self.softwareVersion = softwareVersion
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            relayId = reader.int32()
            principalType = reader.string(true)
            principalName = reader.string(true)
            groups = reader.strings(true)
            usesToken = reader.bool()
            hostAddress = reader.bytes(true)
            port = reader.uint16()
            listener = reader.string(true)
            securityProtocol = reader.int16()
            softwareName = reader.string(true)
            softwareVersion = reader.string(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(relayId)
            writer.string(principalType, true)
            writer.string(principalName, true)
            writer.strings(groups, true)
            writer.bool(usesToken)
            writer.bytes(hostAddress, true)
            writer.uint16(port)
            writer.string(listener, true)
            writer.int16(securityProtocol)
            writer.string(softwareName, true)
            writer.string(softwareVersion, true)
            writer.noTags(true)
        }
    }
}
