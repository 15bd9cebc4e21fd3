// swift-format-ignore-file
// Written by MessageCompiler from Schema/10071_PrepareTxn.txt.
package import Bytes

/// The request of PrepareTxn.
package struct PrepareTxnRequest: RequestMessage {
    package typealias Response = PrepareTxnResponse
    package static var apiKey: Int16 { 10071 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var transactionalId: String = ""
    package var producerId: Int64 = 0
    package var producerEpoch: Int16 = 0

    package init() {}

    package init(transactionalId: String = "", producerId: Int64 = 0, producerEpoch: Int16 = 0) {
        self.transactionalId = transactionalId
        self.producerId = producerId
        self.producerEpoch = producerEpoch
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        transactionalId = reader.string(true)
        producerId = reader.int64()
        producerEpoch = reader.int16()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(transactionalId, true)
        writer.int64(producerId)
        writer.int16(producerEpoch)
        writer.noTags(true)
    }
}
