/// The hash of which the GUIDs of schemas, and UUIDs of version 3, are made (RFC 1321).
///
/// It names things and protects nothing. OpenSSL may be absent, or may refuse MD5.
package enum MD5 {
    /// The digest, with its first byte as the highest.
    package static func hash(_ message: [UInt8]) -> UInt128 {
        var bytes = message
        bytes.append(0x80)
        bytes += repeatElement(0, count: (120 - bytes.count % 64) % 64)
        let bits = UInt64(message.count) * 8
        for index in 0..<8 { bytes.append(UInt8(truncatingIfNeeded: bits >> (8 * index))) }
        var state: SIMD4<UInt32> = [0x6745_2301, 0xefcd_ab89, 0x98ba_dcfe, 0x1032_5476]
        for start in stride(from: 0, to: bytes.count, by: 64) {
            state &+= mixed(state, with: bytes, from: start)
        }
        return (0..<4).reduce(0) { $0 << 32 | UInt128(state[$1].byteSwapped) }
    }

    private static func mixed(
        _ state: SIMD4<UInt32>, with bytes: [UInt8], from start: Int
    ) -> SIMD4<UInt32> {
        var a = state[0]
        var b = state[1]
        var c = state[2]
        var d = state[3]
        let sines = sines
        let shifts = shifts
        var step = 0
        while step < 64 {
            let mix: UInt32
            let word: Int
            switch step >> 4 {
            case 0:
                mix = b & c | ~b & d
                word = step
            case 1:
                mix = d & b | ~d & c
                word = 5 * step + 1
            case 2:
                mix = b ^ c ^ d
                word = 3 * step + 5
            default:
                mix = c ^ (b | ~d)
                word = 7 * step
            }
            let input = unsafe bytes.span.bytes.littleEndian(
                UInt32.self, at: start + 4 * (word & 15))
            let sum: UInt32 = a &+ mix &+ sines[step] &+ input
            let shift: UInt32 = shifts[(step >> 4) * 4 + step & 3]
            let rotated: UInt32 = sum &<< shift | sum &>> (32 - shift)
            (a, b, c, d) = (d, b &+ rotated, b, c)
            step += 1
        }
        return [a, b, c, d]
    }

    private static let shifts: [UInt32] = [
        7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21,
    ]

    /// The first 32 bits of the fractions of |sin 1| to |sin 64|.
    private static let sines: [UInt32] = [
        0xd76a_a478, 0xe8c7_b756, 0x2420_70db, 0xc1bd_ceee, 0xf57c_0faf, 0x4787_c62a, 0xa830_4613,
        0xfd46_9501, 0x6980_98d8, 0x8b44_f7af, 0xffff_5bb1, 0x895c_d7be, 0x6b90_1122, 0xfd98_7193,
        0xa679_438e, 0x49b4_0821, 0xf61e_2562, 0xc040_b340, 0x265e_5a51, 0xe9b6_c7aa, 0xd62f_105d,
        0x0244_1453, 0xd8a1_e681, 0xe7d3_fbc8, 0x21e1_cde6, 0xc337_07d6, 0xf4d5_0d87, 0x455a_14ed,
        0xa9e3_e905, 0xfcef_a3f8, 0x676f_02d9, 0x8d2a_4c8a, 0xfffa_3942, 0x8771_f681, 0x6d9d_6122,
        0xfde5_380c, 0xa4be_ea44, 0x4bde_cfa9, 0xf6bb_4b60, 0xbebf_bc70, 0x289b_7ec6, 0xeaa1_27fa,
        0xd4ef_3085, 0x0488_1d05, 0xd9d4_d039, 0xe6db_99e5, 0x1fa2_7cf8, 0xc4ac_5665, 0xf429_2244,
        0x432a_ff97, 0xab94_23a7, 0xfc93_a039, 0x655b_59c3, 0x8f0c_cc92, 0xffef_f47d, 0x8584_5dd1,
        0x6fa8_7e4f, 0xfe2c_e6e0, 0xa301_4314, 0x4e08_11a1, 0xf753_7e82, 0xbd3a_f235, 0x2ad7_d2bb,
        0xeb86_d391,
    ]
}
