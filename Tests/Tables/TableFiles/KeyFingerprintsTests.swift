import Testing

@testable import TableFiles

struct KeyFingerprintsTests {
    @Test func `a full table finds each repeated hash and no other`() {
        let hashes: [Int] = (1...10_000).map { $0 &* 0x2545_f491_4f6c_dd1d } + [0, -1]
        let repeated = [hashes[0], hashes[5000], 0, -1]
        var fingerprints = KeyFingerprints(count: hashes.count + repeated.count)
        for hash in hashes + repeated { fingerprints.add(hash) }
        #expect(fingerprints.suspects == Set(repeated))
    }
}
