import SchemaCore
import SchemaFormats
import Testing

struct SchemaFrameTests {
    private static let guid = SchemaIdentifier.guid(0x0102)
    private static let guidBytes: [UInt8] = [1] + [UInt8](repeating: 0, count: 14) + [1, 2]

    private static let frames: [(SchemaFrame, [UInt8])] = [
        (SchemaFrame(.id(258)), [0, 0, 0, 1, 2]),
        (SchemaFrame(.id(1), message: [0]), [0, 0, 0, 0, 1, 0]),
        (SchemaFrame(.id(1), message: [1]), [0, 0, 0, 0, 1, 2, 2]),
        (SchemaFrame(.id(1), message: [0, 64]), [0, 0, 0, 0, 1, 4, 0, 0x80, 1]),
        (SchemaFrame(guid, message: [0]), guidBytes + [0]),
    ]

    @Test(arguments: frames)
    func `a frame is written and read as serializers do`(frame: SchemaFrame, bytes: [UInt8]) throws
    {
        #expect(frame.bytes == bytes)
        #expect(try SchemaFrame.identifier(of: [0, 0, 0, 0, 9], header: bytes) == frame.identifier)
        let type: SchemaType = frame.message.isEmpty ? .avro : .protobuf
        let read = try SchemaFrame.read(bytes + [7], frame.identifier, type)
        #expect(read.frame == frame)
        #expect(read.count == bytes.count)
    }

    private static let plain: [[UInt8]] = [
        [], [0, 0, 0, 1], [0, 0, 0, 0, 0, 0, 0, 5], [0, 0x80, 0, 0, 1], guidBytes,
    ]

    @Test(arguments: plain)
    func `data without an id at its front has no schema`(data: [UInt8]) throws {
        #expect(try SchemaFrame.identifier(of: data, header: nil) == nil)
    }

    private static let positions: [[UInt8]] = [
        [], [1], [2], [2, 3], [2, 0x80], [UInt8](repeating: 0xfe, count: 12),
        [0xca, 1] + [UInt8](repeating: 0, count: 101),
    ]

    @Test(arguments: positions)
    func `a position that is cut off, negative or too deep is refused`(position: [UInt8]) {
        #expect(throws: DataError.self) {
            try SchemaFrame.read([0, 0, 0, 0, 1] + position, .id(1), .protobuf)
        }
    }
}
