import Security

/// A hash of 128 bits that stands for a key's identity; no producer can find two keys that collide.
@usableFromInline package struct KeyHash: Hashable {
    @usableFromInline package let high: Int64
    @usableFromInline package let low: Int64

    @inlinable package init(high: Int64, low: Int64) {
        self.high = high
        self.low = low
    }

    /// Takes the first half of the identity's SHA-256, which may be stored.
    package init(of identity: [UInt8]) {
        let digest: [UInt8] = HashFunction.sha256.hash(identity)
        self.init(high: digest.number(0), low: digest.number(1))
    }

    /// Makes a hash that is much cheaper, but holds only in this process: SipHash with the process's secret seed.
    package init(inProcessOf identity: [UInt8]) {
        unsafe self.init(inProcessOf: identity.span.bytes)
    }

    /// Makes a hash of borrowed bytes that holds only in this process.
    package init(inProcessOf identity: RawSpan) {
        var first: Hasher = Hasher()
        unsafe identity.withUnsafeBytes { unsafe first.combine(bytes: $0) }
        var second: Hasher = first
        first.combine(0 as UInt8)
        second.combine(1 as UInt8)
        self.init(high: Int64(first.finalize()), low: Int64(second.finalize()))
    }

    @inlinable package static func == (first: KeyHash, second: KeyHash) -> Bool {
        first.high == second.high && first.low == second.low
    }

    @inlinable package func hash(into hasher: inout Hasher) { hasher.combine(high ^ low) }

    // swift-format-ignore: NoLeadingUnderscores
    /// What dictionaries call: the bits are a hash already, so they are only mixed with the dictionary's seed.
    @inlinable package func _rawHashValue(seed: Int) -> Int {
        let mixed: Int = (Int(high ^ low) ^ seed) &* 0x2545_f491_4f6c_dd1d
        return mixed ^ mixed >> 32
    }
}
