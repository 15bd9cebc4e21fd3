/// A stack of plain values with a single owner.
///
/// It replaces `Array`, which would check for unique ownership at each change.
@safe struct Stack<Element: BitwiseCopyable>: ~Copyable {
    private(set) var count: Int = 0
    private var capacity: Int = 8
    private var base: UnsafeMutablePointer<Element>

    init() { unsafe base = .allocate(capacity: capacity) }

    deinit { unsafe base.deallocate() }

    var byteCount: Int { capacity * MemoryLayout<Element>.stride }

    subscript(index: Int) -> Element {
        @inline(__always) unsafeAddress { unsafe UnsafePointer(address(of: index)) }
        @inline(__always) unsafeMutableAddress { unsafe address(of: index) }
    }

    @inline(__always) mutating func append(_ element: Element) {
        if count == capacity { grow() }
        unsafe (base + count).initialize(to: element)
        count &+= 1
    }

    /// Keeps the first elements, and all the memory.
    @inline(__always) mutating func truncate(to count: Int) {
        precondition(count >= 0 && count <= self.count, "the stack has fewer elements")
        self.count = count
    }

    @inline(__always) private func address(of index: Int) -> UnsafeMutablePointer<Element> {
        precondition(UInt(bitPattern: index) < UInt(bitPattern: count), "no such element")
        return unsafe base + index
    }

    @inline(never) private mutating func grow() {
        capacity *= 2
        let larger = UnsafeMutablePointer<Element>.allocate(capacity: capacity)
        unsafe larger.moveInitialize(from: base, count: count)
        unsafe base.deallocate()
        unsafe base = larger
    }
}
