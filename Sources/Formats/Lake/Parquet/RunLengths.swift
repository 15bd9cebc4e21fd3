internal import Bytes

/// Parquet's RLE/bit-packing hybrid, which encodes levels and dictionary indices.
///
/// The data is a sequence of runs. Each begins with a varint, whose lowest bit says whether one
/// repeated number or groups of eight bit-packed numbers follow. The writer uses a repeated run for
/// eight or more equal numbers that begin at a group boundary, and packs the rest.
enum RunLengths {
    /// How many bits hold the numbers up to `largest`.
    static func bitCount(upTo largest: Int) -> Int {
        Int.bitWidth - largest.leadingZeroBitCount
    }

    /// Writes numbers of 1 to 16 bits.
    static func write(_ numbers: Span<UInt16>, bits: Int, to output: inout ByteWriter) {
        var start = 0
        var position = 0
        while position < numbers.count {
            let number = numbers[position]
            var end = position + 1
            while end < numbers.count, numbers[end] == number { end &+= 1 }
            guard end - position >= 8 else {
                // Packed numbers come in groups of eight.
                position += 8
                continue
            }
            writeGroups(numbers.extracting(start..<position), bits: bits, to: &output)
            write(number, times: end - position, bits: bits, to: &output)
            start = end
            position = end
        }
        writeGroups(numbers.extracting(start..<numbers.count), bits: bits, to: &output)
    }

    /// Writes one repeated run.
    static func write(_ number: UInt16, times: Int, bits: Int, to output: inout ByteWriter) {
        output.writeUnsignedVarint(UInt32(times) << 1)
        output.write(UInt8(truncatingIfNeeded: number))
        if bits > 8 { output.write(UInt8(number >> 8)) }
    }

    private static func writeGroups(_ numbers: Span<UInt16>, bits: Int, to output: inout ByteWriter)
    {
        guard !numbers.isEmpty else { return }
        output.writeUnsignedVarint(UInt32((numbers.count + 7) / 8) << 1 | 1)
        pack(numbers, bits: bits, to: &output)
    }

    /// Packs the numbers, the lowest bits first, and fills the last group of eight with zeros.
    static func pack(_ numbers: Span<UInt16>, bits: Int, to output: inout ByteWriter) {
        var pending: UInt32 = 0
        var pendingBits: Int = 0
        for index in 0..<(numbers.count + 7) / 8 * 8 {
            if index < numbers.count { pending |= UInt32(numbers[index]) &<< pendingBits }
            pendingBits &+= bits
            while pendingBits >= 8 {
                output.write(UInt8(truncatingIfNeeded: pending))
                pending &>>= 8
                pendingBits &-= 8
            }
        }
    }

    /// Reads so many numbers of at most 24 bits, or makes the reader fail.
    static func read(count: Int, bits: Int, from reader: inout ByteReader) -> [UInt32] {
        var numbers: [UInt32] = []
        if bits > 24 { reader.fail() }
        while numbers.count < count, !reader.failed {
            let header = Int(reader.readUnsignedVarint())
            let missing = count - numbers.count
            if header & 1 == 1 {
                unpack(
                    count: min(header >> 1 * 8, missing), bits: bits, from: &reader, to: &numbers)
                continue
            }
            var number: UInt32 = 0
            for byte in 0..<(bits + 7) / 8 {
                number |= UInt32(reader.read(UInt8.self)) << (8 * byte)
            }
            numbers += repeatElement(number, count: min(header >> 1, missing))
        }
        return numbers
    }

    /// Appends so many packed numbers, and reads to the end of their last group.
    static func unpack(
        count: Int, bits: Int, from reader: inout ByteReader, to numbers: inout [UInt32]
    ) {
        var packed = ByteReader(reader.readBytes((count + 7) / 8 * bits))
        guard !reader.failed else { return }
        var pending: UInt32 = 0
        var pendingBits: Int = 0
        for _ in 0..<count {
            while pendingBits < bits {
                pending |= UInt32(packed.read(UInt8.self)) &<< pendingBits
                pendingBits &+= 8
            }
            numbers.append(pending & (1 &<< bits &- 1))
            pending &>>= bits
            pendingBits &-= bits
        }
    }
}
