import Security

/// The first 128 bits of the SHA-256 of a key's identity, which stand for the key; no producer can find two keys that collide.
package struct KeyHash: Hashable {
    package let high: Int64
    package let low: Int64

    package init(high: Int64, low: Int64) {
        self.high = high
        self.low = low
    }

    package init(of identity: [UInt8]) {
        let digest: [UInt8] = HashFunction.sha256.hash(identity)
        self.init(high: digest.number(0), low: digest.number(1))
    }
}
