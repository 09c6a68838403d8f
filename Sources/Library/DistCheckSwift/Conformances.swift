import DistCheck

// These conformances are not in DistCheck, because released programs may declare their own, which Swift would then ignore.

extension Bag: ExpressibleByArrayLiteral {}
extension Bag: Hashable where Element: Hashable {}

extension Log: ExpressibleByArrayLiteral {}
extension Log: Hashable where Entry: Hashable {}

extension Queue: ExpressibleByArrayLiteral {}
extension Queue: Hashable where Element: Hashable {}

extension ValueSet: ExpressibleByArrayLiteral {}
extension ValueSet: Hashable where Element: Hashable {}

extension Map: ExpressibleByDictionaryLiteral where Value: ExpressibleByNilLiteral {}
extension Map: Hashable where Value: Hashable {}

extension Table: ExpressibleByDictionaryLiteral where Value: ExpressibleByNilLiteral {}
extension Table: Hashable where Value: Hashable {}
