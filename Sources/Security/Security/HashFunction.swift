/// One of the hash functions that logins use.
///
/// SHA-2, HMAC and PBKDF2 are implemented here so that SCRAM works without OpenSSL, which is loaded only when it is
/// needed (docs/internals/decisions/0023-what-is-written-by-hand.md).
package enum HashFunction: Sendable {
    case sha256
    case sha512

    /// Bytes of a hash.
    package var byteCount: Int { self == .sha256 ? 32 : 64 }

    /// The hash of a message (FIPS 180-4).
    package func hash(_ message: [UInt8]) -> [UInt8] {
        switch self {
        case .sha256: Digest<UInt32>().finished(by: message)
        case .sha512: Digest<UInt64>().finished(by: message)
        }
    }

    /// Returns the HMAC of a message (RFC 2104).
    package func code(for message: [UInt8], key: [UInt8]) -> [UInt8] {
        switch self {
        case .sha256: KeyedDigest<UInt32>(key).code(for: message)
        case .sha512: KeyedDigest<UInt64>(key).code(for: message)
        }
    }

    /// Derives a key from a password with PBKDF2 (RFC 8018); more iterations make guessing slower.
    package func key(of password: [UInt8], salt: [UInt8], iterations: Int) -> [UInt8] {
        switch self {
        case .sha256: KeyedDigest<UInt32>(password).repeated(on: salt, iterations)
        case .sha512: KeyedDigest<UInt64>(password).repeated(on: salt, iterations)
        }
    }
}

/// HMAC with a key, which is hashed once.
private struct KeyedDigest<Word: DigestWord> {
    private let inner: Digest<Word>
    private let outer: Digest<Word>

    init(_ key: [UInt8]) {
        let size = Digest<Word>.blockSize
        let key = key.count > size ? Digest<Word>().finished(by: key) : key
        let block = key + Array(repeating: 0, count: size - key.count)
        inner = Digest(after: block.map { $0 ^ 0x36 })
        outer = Digest(after: block.map { $0 ^ 0x5C })
    }

    func code(for message: [UInt8]) -> [UInt8] {
        outer.finished(by: inner.finished(by: message))
    }

    /// The first block of PBKDF2, which is as long as a hash.
    func repeated(on salt: [UInt8], _ iterations: Int) -> [UInt8] {
        var last = Digest<Word>.words(of: code(for: salt + [0, 0, 0, 1]))
        var sum = last
        for _ in 1..<max(iterations, 1) {
            last = outer.finished(by: inner.finished(by: last))
            sum ^= last
        }
        return Digest<Word>.bytes(of: sum)
    }
}

/// SHA-256 for words of 32 bits, and SHA-512 for those of 64 (FIPS 180-4).
private struct Digest<Word: DigestWord> {
    typealias Hash = SIMD8<Word>

    private var hash: Hash
    /// Bytes that are in the hash.
    private var count = 0

    static var wordSize: Int { Word.bitWidth / 8 }
    static var blockSize: Int { 16 * wordSize }

    init() {
        hash = Hash()
        for index in 0..<8 { hash[index] = Word(upper: squareRoots[index]) }
    }

    /// The state after a first block.
    init(after block: [UInt8]) {
        self.init()
        Self.compress(Self.block(of: block, at: 0), into: &hash)
        count = Self.blockSize
    }

    /// The hash of all blocks so far and this message.
    func finished(by message: [UInt8]) -> [UInt8] {
        var hash: Hash = hash
        // A one, zeros, and two words with the length in bits follow the message.
        let blockCount: Int = (message.count + 2 * Self.wordSize) / Self.blockSize + 1
        let bits: UInt64 = UInt64(count + message.count) * 8
        for number in 0..<blockCount {
            var block: InlineArray<16, Word> = Self.block(of: message, at: number * Self.blockSize)
            if number == blockCount - 1 {
                block[14] = Word(truncatingIfNeeded: bits >> Word.bitWidth)
                block[15] = Word(truncatingIfNeeded: bits)
            }
            Self.compress(block, into: &hash)
        }
        return Self.bytes(of: hash)
    }

    /// The hash of all blocks so far and a message that is itself a hash.
    func finished(by message: Hash) -> Hash {
        var block = InlineArray<16, Word>(repeating: 0)
        for index in 0..<8 { block[index] = message[index] }
        block[8] = 1 << (Word.bitWidth - 1)
        block[15] = Word(truncatingIfNeeded: (count + 8 * Self.wordSize) * 8)
        var hash = hash
        Self.compress(block, into: &hash)
        return hash
    }

    /// The block that begins at a position of a message, behind which come a one and zeros.
    private static func block(of message: [UInt8], at start: Int) -> InlineArray<16, Word> {
        var block = InlineArray<16, Word>(repeating: 0)
        for index in stride(from: start, to: min(start + blockSize, message.count + 1), by: 1) {
            let byte: Word = Word(truncatingIfNeeded: index < message.count ? message[index] : 0x80)
            block[(index - start) / wordSize] |=
                byte << (Word.bitWidth - 8 - 8 * (index % wordSize))
        }
        return block
    }

    private static func compress(_ block: InlineArray<16, Word>, into hash: inout Hash) {
        let constants = cubeRoots
        var words = InlineArray<80, Word>(repeating: 0)
        for index in 0..<16 { words[index] = block[index] }
        for index in 16..<Word.rounds {
            let early = Word.mixed(words[index - 15], by: Word.earlyShifts)
            let late = Word.mixed(words[index - 2], by: Word.lateShifts)
            words[index] = words[index - 16] &+ early &+ words[index - 7] &+ late
        }
        var a = hash[0]
        var b = hash[1]
        var c = hash[2]
        var d = hash[3]
        var e = hash[4]
        var f = hash[5]
        var g = hash[6]
        var h = hash[7]
        for index in 0..<Word.rounds {
            let choice = e & f ^ ~e & g
            let majority = a & b ^ a & c ^ b & c
            let input = Word(upper: constants[index]) &+ words[index]
            let first = h &+ Word.turned(e, by: Word.eTurns) &+ choice &+ input
            let second = Word.turned(a, by: Word.aTurns) &+ majority
            h = g
            g = f
            f = e
            e = d &+ first
            d = c
            c = b
            b = a
            a = first &+ second
        }
        hash = hash &+ Hash(a, b, c, d, e, f, g, h)
    }

    static func bytes(of hash: Hash) -> [UInt8] {
        (0..<8 * wordSize).map { index in
            let shift = Word.bitWidth - 8 - 8 * (index % wordSize)
            return UInt8(truncatingIfNeeded: hash[index / wordSize] >> shift)
        }
    }

    static func words(of bytes: [UInt8]) -> Hash {
        var hash = Hash()
        for (index, byte) in bytes.enumerated() {
            let place = index / wordSize
            hash[place] = hash[place] << 8 | Word(truncatingIfNeeded: byte)
        }
        return hash
    }
}

/// The word type of a hash function, with the rotations and shifts that FIPS 180-4 gives for it.
private protocol DigestWord: FixedWidthInteger, UnsignedInteger, SIMDScalar, Codable {
    static var rounds: Int { get }
    static var aTurns: (Int, Int, Int) { get }
    static var eTurns: (Int, Int, Int) { get }
    /// Two rotations and a shift.
    static var earlyShifts: (Int, Int, Int) { get }
    static var lateShifts: (Int, Int, Int) { get }
}

extension UInt32: DigestWord {
    fileprivate static var rounds: Int { 64 }
    fileprivate static var aTurns: (Int, Int, Int) { (2, 13, 22) }
    fileprivate static var eTurns: (Int, Int, Int) { (6, 11, 25) }
    fileprivate static var earlyShifts: (Int, Int, Int) { (7, 18, 3) }
    fileprivate static var lateShifts: (Int, Int, Int) { (17, 19, 10) }
}

extension UInt64: DigestWord {
    fileprivate static var rounds: Int { 80 }
    fileprivate static var aTurns: (Int, Int, Int) { (28, 34, 39) }
    fileprivate static var eTurns: (Int, Int, Int) { (14, 18, 41) }
    fileprivate static var earlyShifts: (Int, Int, Int) { (1, 8, 7) }
    fileprivate static var lateShifts: (Int, Int, Int) { (19, 61, 6) }
}

extension DigestWord {
    /// The upper bits of a constant.
    fileprivate init(upper constant: UInt64) {
        self.init(truncatingIfNeeded: constant >> UInt64(64 - Self.bitWidth))
    }

    private func turned(_ bits: Int) -> Self {
        self &>> Self(bits) | self &<< Self(Self.bitWidth - bits)
    }

    fileprivate static func turned(_ word: Self, by bits: (Int, Int, Int)) -> Self {
        word.turned(bits.0) ^ word.turned(bits.1) ^ word.turned(bits.2)
    }

    fileprivate static func mixed(_ word: Self, by bits: (Int, Int, Int)) -> Self {
        word.turned(bits.0) ^ word.turned(bits.1) ^ word &>> Self(bits.2)
    }
}

/// The fractions of the square roots of the first 8 primes.
private let squareRoots: [UInt64] = [
    0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
    0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179,
]

/// The fractions of the cube roots of the first 80 primes.
private let cubeRoots: [UInt64] = [
    0x428a2f98d728ae22, 0x7137449123ef65cd, 0xb5c0fbcfec4d3b2f, 0xe9b5dba58189dbbc,
    0x3956c25bf348b538, 0x59f111f1b605d019, 0x923f82a4af194f9b, 0xab1c5ed5da6d8118,
    0xd807aa98a3030242, 0x12835b0145706fbe, 0x243185be4ee4b28c, 0x550c7dc3d5ffb4e2,
    0x72be5d74f27b896f, 0x80deb1fe3b1696b1, 0x9bdc06a725c71235, 0xc19bf174cf692694,
    0xe49b69c19ef14ad2, 0xefbe4786384f25e3, 0x0fc19dc68b8cd5b5, 0x240ca1cc77ac9c65,
    0x2de92c6f592b0275, 0x4a7484aa6ea6e483, 0x5cb0a9dcbd41fbd4, 0x76f988da831153b5,
    0x983e5152ee66dfab, 0xa831c66d2db43210, 0xb00327c898fb213f, 0xbf597fc7beef0ee4,
    0xc6e00bf33da88fc2, 0xd5a79147930aa725, 0x06ca6351e003826f, 0x142929670a0e6e70,
    0x27b70a8546d22ffc, 0x2e1b21385c26c926, 0x4d2c6dfc5ac42aed, 0x53380d139d95b3df,
    0x650a73548baf63de, 0x766a0abb3c77b2a8, 0x81c2c92e47edaee6, 0x92722c851482353b,
    0xa2bfe8a14cf10364, 0xa81a664bbc423001, 0xc24b8b70d0f89791, 0xc76c51a30654be30,
    0xd192e819d6ef5218, 0xd69906245565a910, 0xf40e35855771202a, 0x106aa07032bbd1b8,
    0x19a4c116b8d2d0c8, 0x1e376c085141ab53, 0x2748774cdf8eeb99, 0x34b0bcb5e19b48a8,
    0x391c0cb3c5c95a63, 0x4ed8aa4ae3418acb, 0x5b9cca4f7763e373, 0x682e6ff3d6b2b8a3,
    0x748f82ee5defb2fc, 0x78a5636f43172f60, 0x84c87814a1f0ab72, 0x8cc702081a6439ec,
    0x90befffa23631e28, 0xa4506cebde82bde9, 0xbef9a3f7b2c67915, 0xc67178f2e372532b,
    0xca273eceea26619c, 0xd186b8c721c0c207, 0xeada7dd6cde0eb1e, 0xf57d4f7fee6ed178,
    0x06f067aa72176fba, 0x0a637dc5a2c898a6, 0x113f9804bef90dae, 0x1b710b35131c471b,
    0x28db77f523047d84, 0x32caab7b40c72493, 0x3c9ebe0a15c9bebc, 0x431d67c49c100d4c,
    0x4cc5d4becb3e42b6, 0x597f299cfc657e2a, 0x5fcb6fab3ad6faec, 0x6c44198c4a475817,
]
