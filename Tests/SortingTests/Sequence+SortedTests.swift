import Sorting
import Testing

@Suite struct SequenceSortedTests {
    @Test(arguments: [0, 1, 2, 63, 1000])
    func `equal elements keep their order, as in the standard library`(count: Int) {
        let numbers = (0..<count).map { (count - $0) * 7919 % 1009 }
        var expected = numbers
        expected.sort { $0 % 10 < $1 % 10 }
        #expect(numbers.sorted { $0 % 10 < $1 % 10 } == expected)
    }
}
