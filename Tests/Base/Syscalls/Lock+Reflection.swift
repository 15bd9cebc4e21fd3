package import Syscalls

// An expectation that fails reflects its values, in any target of the tests. That would crash at a mutex, which cannot be copied.

extension Lock: CustomReflectable {
    package var customMirror: Mirror { Mirror(self, children: []) }
}

extension Monitor: CustomReflectable {
    package var customMirror: Mirror { Mirror(self, children: []) }
}
