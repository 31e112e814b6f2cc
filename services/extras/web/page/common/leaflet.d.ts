// The part of Leaflet 1.7 that the map uses: https://leafletjs.com/reference.html

/** An array has the latitude first. */
export type Place = number[] | {lat: number; lng: number};

export interface Bounds {
  getWest(): number;
  getSouth(): number;
  getEast(): number;
  getNorth(): number;
  pad(ratio: number): Bounds;
}

export interface Layer {
  addTo(map: LeafletMap): this;
  once(event: string, listener: () => void): this;
}

export interface Polygon extends Layer {
  setLatLngs(rings: Place[][]): this;
}

export interface LeafletMap {
  on(events: string, listener: () => void): this;
  getBounds(): Bounds;
  getCenter(): {lat: number; lng: number};
  getSize(): {x: number; y: number};
  getZoom(): number;
  containerPointToLatLng(pixel: number[]): Place;
  latLngToContainerPoint(place: Place): {x: number; y: number};
  project(place: Place, zoom: number): {x: number; y: number};
  distance(from: Place, to: Place): number;
  fitBounds(places: Place[], options: object): this;
  invalidateSize(): this;
  panBy(pixels: number[], options: object): this;
  setView(middle: Place, zoom: number, options: object): this;
}

export interface Leaflet {
  map(element: HTMLElement, options: object): LeafletMap;
  polygon(rings: Place[][], options: object): Polygon;
  svg(options: object): Layer;
  tileLayer(address: string, options: object): Layer;
}
