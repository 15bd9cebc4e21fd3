/// The partitions of a topic, by number: a value that is cheap to change while copies of it exist.
///
/// Images are replaced whole, and a decision holds the topic that it changes. An array would be copied whole for each
/// partition that changes; here a change copies the list of pages and one page.
package struct PartitionList: RandomAccessCollection, MutableCollection, Sendable, Equatable {
    /// All but the last are full.
    private var pages: [[PartitionImage]] = []
    package private(set) var endIndex = 0

    private static var pageSize: Int { 64 }

    package var startIndex: Int { 0 }

    package subscript(index: Int) -> PartitionImage {
        get { pages[index / Self.pageSize][index % Self.pageSize] }
        set { pages[index / Self.pageSize][index % Self.pageSize] = newValue }
    }

    /// The leader of a partition, or nil if there is no such partition; the subscript would copy all its lists.
    package func leader(of partition: Int32) -> Int32? {
        let index = Int(partition)
        guard indices.contains(index) else { return nil }
        return pages[index / Self.pageSize][index % Self.pageSize].leader
    }

    /// The in-sync set of a partition, as ``leader(of:)``.
    package func isr(of partition: Int32) -> [Int32]? {
        let index = Int(partition)
        guard indices.contains(index) else { return nil }
        return pages[index / Self.pageSize][index % Self.pageSize].isr
    }

    /// Returns the indexes of the partitions that are new or changed since `old`; all of them if it is nil.
    ///
    /// Pages that both lists share are not looked into.
    package func changed(since old: PartitionList?) -> [Int] {
        guard let old else { return Array(indices) }
        return pages.indices.flatMap { page -> [Int] in
            guard page >= old.pages.count || pages[page] != old.pages[page] else { return [] }
            let first = page * Self.pageSize
            return (first..<first + pages[page].count).filter {
                $0 >= old.count || self[$0] != old[$0]
            }
        }
    }

    /// Returns a view of the first partitions for reading, which copies no page.
    func limited(to count: Int) -> PartitionList {
        var view: PartitionList = self
        view.endIndex = Swift.min(count, endIndex)
        return view
    }

    /// Removes the partitions from this number on.
    mutating func removeAll(from index: Int) {
        guard index < endIndex else { return }
        pages.removeLast(pages.count - (index + Self.pageSize - 1) / Self.pageSize)
        if index % Self.pageSize > 0 {
            pages[pages.count - 1].removeSubrange((index % Self.pageSize)...)
        }
        endIndex = index
    }

    mutating func append(_ partition: PartitionImage) {
        if endIndex % Self.pageSize == 0 { pages.append([]) }
        pages[pages.count - 1].append(partition)
        endIndex += 1
    }
}

extension PartitionList: ExpressibleByArrayLiteral {
    package init(arrayLiteral partitions: PartitionImage...) {
        for partition in partitions { append(partition) }
    }
}
