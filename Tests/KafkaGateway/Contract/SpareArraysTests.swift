import Testing

@testable import KafkaGateway

@Suite struct SpareArraysTests {
    private final class Element {}

    @Test func `an array comes back with its memory, and keeps no element alive`() {
        var spares = SpareArrays<Element>()
        var array = (0..<100).map { _ in Element() }
        weak let element = array[0]
        spares.giveBack(&array)
        #expect(element == nil)
        #expect(array.capacity == 0)
        let again = spares.take()
        #expect(again.isEmpty)
        #expect(again.capacity >= 100)
    }

    @Test func `a large array is not kept`() {
        var spares = SpareArrays<UInt8>()
        var array = [UInt8](repeating: 0, count: spares.maxBytes + 1)
        spares.giveBack(&array)
        #expect(spares.take().capacity == 0)
    }

    @Test func `only a few arrays are kept`() {
        var spares = SpareArrays<Int>()
        for number in 0..<100 {
            var array = [number]
            spares.giveBack(&array)
        }
        #expect((0..<100).count { _ in spares.take().capacity > 0 } == 8)
    }
}
